// Package lint is the model of one revision of a GitOps repository: its clusters, the objects that they receive,
// and the findings about them. Package fleet assembles the model, and the checks read it and add findings.
// The supported kinds come from [Checkers].
//
// # An example
//
// In this repository, Flux applies the folder clusters/prod. A HelmRelease in it installs a chart from the same
// repository, and the chart renders one PersistentVolumeClaim (PVC):
//
//	# clusters/prod/sync.yaml
//	apiVersion: source.toolkit.fluxcd.io/v1
//	kind: GitRepository
//	metadata: {name: flux-system, namespace: flux-system}
//	spec: {interval: 1m, url: "https://git.example.com/fleet", ref: {branch: main}}
//	---
//	apiVersion: kustomize.toolkit.fluxcd.io/v1
//	kind: Kustomization
//	metadata: {name: flux-system, namespace: flux-system}
//	spec:
//	  interval: 10m
//	  path: ./clusters/prod
//	  prune: true
//	  sourceRef: {kind: GitRepository, name: flux-system}
//
//	# clusters/prod/wiki.yaml
//	apiVersion: helm.toolkit.fluxcd.io/v2
//	kind: HelmRelease
//	metadata: {name: wiki, namespace: default}
//	spec:
//	  interval: 10m
//	  chart:
//	    spec:
//	      chart: ./charts/wiki
//	      sourceRef: {kind: GitRepository, name: flux-system, namespace: flux-system}
//	  values:
//	    claimName: data
//
//	# charts/wiki/Chart.yaml
//	apiVersion: v2
//	name: wiki
//	version: 1.0.0
//
//	# charts/wiki/templates/pvc.yaml
//	apiVersion: v1
//	kind: PersistentVolumeClaim
//	metadata:
//	  name: {{ .Values.claimName }}
//	spec:
//	  accessModes: [ReadWriteOnce]
//	  resources: {requests: {storage: 1Gi}}
//
// The model describes it with these types:
//
//   - A [Cluster] holds everything that is deployed to one cluster. There is one, named "clusters/prod".
//   - An [Entry] collects the findings of one resource. There are three: the GitRepository, the Kustomization and
//     the HelmRelease. The PVC has no entry of its own, so its findings go to the entry of the HelmRelease.
//   - A [Release] is a chart with its values and its rendered output. Only the entry of the HelmRelease has one.
//   - An [Object] is anything that reaches the API server, whether it is written or rendered. There are four:
//     the three resources and the PVC "data".
//   - An [Owner] is a resource that applies objects. There are two. The HelmRelease owns the PVC. The Kustomization
//     owns the three resources, including itself. It is the Parent of the HelmRelease, and has no Parent itself.
//
// Package [github.com/portcullis-operator/portcullis/internal/lint/compare] continues the example with a commit
// that renames the PVC, and explains Side, Node, Step and Edit.
// The tests in changechecks/docexample_test.go read the files from both comments and verify these statements.
package lint
