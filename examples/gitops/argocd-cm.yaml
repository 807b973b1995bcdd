# Teaches Argo CD the health of relays, rooms, games and collections (docs/gitops.md).
# kubectl patch configmap argocd-cm -n argocd --patch-file examples/gitops/argocd-cm.yaml
data:
  resource.customizations.health.nestri.io_NestriRelay: &health |
    local status = obj.status or {}
    if status.observedGeneration ~= obj.metadata.generation then
      return { status = "Progressing", message = "Waiting for the Nestri operator" }
    end
    local conditions = { Stalled = {}, Suspended = {}, Ready = {} }
    for _, condition in ipairs(status.conditions or {}) do
      conditions[condition.type] = condition
    end
    if conditions.Stalled.status == "True" then
      return { status = "Degraded", message = conditions.Stalled.message }
    end
    -- A collection has no condition Stalled. While it scans, its Ready is Unknown.
    if obj.kind == "NestriCollection" and conditions.Ready.status == "False" then
      return { status = "Degraded", message = conditions.Ready.message }
    end
    -- Every unused room sleeps. The health "Suspended" would become that of the whole application.
    if conditions.Suspended.status == "True" then
      return { status = "Healthy", message = conditions.Suspended.message }
    end
    return { status = conditions.Ready.status == "True" and "Healthy" or "Progressing", message = conditions.Ready.message }
  resource.customizations.health.nestri.io_NestriRoom: *health
  resource.customizations.health.nestri.io_NestriGame: *health
  resource.customizations.health.nestri.io_NestriCollection: *health
