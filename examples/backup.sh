#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Saves Nestri's objects in a namespace, but not the files in its volumes. Needs kubectl and jq.
# `nestri backup --namespace` also saves the files (docs/cluster-backups.md).
set -eu
[ $# = 2 ] || { echo "Usage: $0 NAMESPACE FILE" >&2; exit 64; }
namespace=$1
file=$2
ours=app.kubernetes.io/managed-by=nestri-operator

# Earlier charts, and roles written for them, have no NestriCollections. A collection makes its games again.
kinds=nrl,nr,ng
if answer=$(kubectl get -n "$namespace" nestricollections 2>&1); then
  kinds=$kinds,nestricollections
elif kubectl get --raw /apis/nestri.io/v1alpha1 | grep -q nestricollections; then
  echo "Warning: NestriCollections are left out. $answer" >&2
fi
resources=$(kubectl get -n "$namespace" "$kinds" -l '!nestri.io/collection' -o json)
claims=$(kubectl get -n "$namespace" pvc -l "$ours" -o json)
children=$(kubectl get -n "$namespace" secret,configmap,service -l "$ours,!nestri.io/room" -o json)

# Only its owner can read this file, and the previous backup stays until it is complete.
partial=$(mktemp "$file.XXXXXX")
trap 'rm -f "$partial"' EXIT
printf '%s\n' "$children" "$claims" "$resources" | jq '.items[] | del(.status)
  | .metadata |= {name, namespace, labels, annotations}
  | if .kind == "PersistentVolumeClaim" then del(.metadata.annotations)
    elif .kind == "Service" and .spec.clusterIP != "None" then del(.spec.clusterIP, .spec.clusterIPs)
    else . end' >"$partial"
[ -s "$partial" ] || { echo "Namespace $namespace has no objects of Nestri. $file is unchanged." >&2; exit 1; }
mv "$partial" "$file"
echo "Saved $(jq -s length "$file") objects in $file."
echo "It holds no saved games. This does: nestri backup FILE --namespace $namespace"

verb=would
volumes=$(kubectl get pv -o json 2>/dev/null) || { volumes='{"items":[]}' verb=may; }
unprotected=$(printf '%s\n' "$volumes" "$claims" | jq -rs 'INDEX(.[0].items[]; .metadata.name) as $volumes
  | .[1].items[] | select(.spec.volumeName and (.metadata.labels["nestri.io/relay"] | not))
  | select($volumes[.spec.volumeName].spec.persistentVolumeReclaimPolicy != "Retain")
  | "  \(.metadata.name) (volume \(.spec.volumeName))"')
[ -z "$unprotected" ] || cat >&2 <<END
Warning: deleting namespace $namespace $verb delete the saved games in:
$unprotected
To keep a volume, run: kubectl patch pv VOLUME -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'
END
