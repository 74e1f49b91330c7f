resources: [settings.yaml]
vars:
  - name: TEAM
    objref: {apiVersion: v1, kind: ConfigMap, name: settings}
    fieldref: {fieldPath: data.team}
  - name: UNUSED
    objref: {apiVersion: v1, kind: ConfigMap, name: settings}
