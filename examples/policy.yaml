apiVersion: portcullis.dev/v1alpha1
kind: ReleasePolicy
metadata: {name: replicas}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], resources: [helmreleases]}]
  validationActions: [Deny]
  validations:
    - expression: values.replicas >= 2
      message: run at least two replicas
