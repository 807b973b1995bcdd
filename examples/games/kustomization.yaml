# A library of four free games. On one machine: npm start -- examples/games
# On a cluster, where this file turns the covers into ConfigMaps: kubectl apply -n nestri -k examples/games
# The covers are this project's own drawings, under its licence.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [blobby.yaml, freedoom.yaml, kobo.yaml, lbreakout.yaml]
generatorOptions: {disableNameSuffixHash: true}
configMapGenerator:
  - {name: blobby-cover, files: [blobby.jpg]}
  - {name: freedoom-cover, files: [freedoom.jpg]}
  - {name: kobo-cover, files: [kobo.jpg]}
  - {name: lbreakout-cover, files: [lbreakout.jpg]}
