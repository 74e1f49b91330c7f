apiVersion: test.portcullis.dev/v1alpha1
kind: PolicyTest
policies: [rule.yaml]
namespaceLabels: {tier: production}
resource:
  apiVersion: helm.toolkit.fluxcd.io/v2
  kind: HelmRelease
  metadata: {name: web}
  spec:
    interval: 10m
    chart: {spec: {chart: web, sourceRef: {kind: HelmRepository, name: charts}}}
cases:
  - name: the default tag passes
  - name: latest is rejected
    change: {spec: {values: {alpha: {tag: latest}}}}
    violations: [{field: spec.values.alpha.tag}]
