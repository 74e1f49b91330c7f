apiVersion: portcullis.dev/v1alpha1
kind: ReleasePolicy
metadata: {name: rule}
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: ["*"], apiVersions: ["*"], resources: [helmreleases, applications]}
  validationActions: [Deny]
  validations:
    - message: drops all capabilities
      expression: >-
        objects.filter(o, o.kind in ['Deployment', 'StatefulSet']).all(o, o.spec.template.spec.containers.all(c, has(c.securityContext) && has(c.securityContext.capabilities) && has(c.securityContext.capabilities.drop) && c.securityContext.capabilities.drop.exists(d, d == 'ALL')))
    - message: no host port
      expression: >-
        objects.filter(o, o.kind in ['Deployment', 'StatefulSet']).all(o, o.spec.template.spec.containers.all(c, !has(c.ports) || c.ports.all(p, !has(p.hostPort) || p.hostPort == 0)))
    - message: no inline password
      expression: >-
        objects.filter(o, o.kind in ['Deployment', 'StatefulSet']).all(o, o.spec.template.spec.containers.all(c, !has(c.env) || c.env.all(e, !has(e.value) || !e.name.matches('(?i)(password|secret|token)$'))))
    - message: approved registry
      expression: >-
        objects.filter(o, o.kind in ['Deployment', 'StatefulSet']).all(o, o.spec.template.spec.containers.all(c, ['registry.example.com/', 'registry.gitlab.com/'].exists(r, c.image.startsWith(r))))
    - message: requests cpu
      expression: >-
        objects.filter(o, o.kind in ['Deployment', 'StatefulSet']).all(o, o.spec.template.spec.containers.all(c, quantity(c.?resources.?requests.?cpu.orValue('0')).isGreaterThan(quantity('0'))))
    - message: not privileged
      expression: >-
        objects.filter(o, o.kind in ['Deployment', 'StatefulSet']).all(o, o.spec.template.spec.containers.all(c, !c.?securityContext.?privileged.orValue(false)))
    - message: two replicas
      expression: >-
        objects.filter(o, o.kind in ['Deployment', 'StatefulSet']).all(o, o.spec.replicas >= 2)
    - message: ingress has tls
      expression: >-
        objects.filter(o, o.kind == 'Ingress').all(o, o.spec.rules.all(r, has(o.spec.tls) && o.spec.tls.exists(t, t.hosts.exists(h, h == r.host))))
