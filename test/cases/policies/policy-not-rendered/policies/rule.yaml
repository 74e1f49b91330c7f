apiVersion: portcullis.dev/v1alpha1
kind: ReleasePolicy
metadata: {name: rule}
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: ["*"], apiVersions: ["*"], resources: [helmreleases, applications]}
  validationActions: [Deny]
  validations:
    - message: breaks the house rule
      expression: >-
        objects.filter(o, o.kind == 'Deployment').all(o, o.spec.template.spec.containers.all(c, !c.image.endsWith(':latest')))
