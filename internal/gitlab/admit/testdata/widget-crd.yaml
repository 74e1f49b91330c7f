apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Widget, plural: widgets}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                colour: {type: string, enum: [red, green]}
                shape: {type: string, enum: [round]}
                title: {type: string, minLength: 1, maxLength: 5}
                code: {type: string, pattern: '^[a-z]+$'}
                content: {type: string, format: byte}
                since: {type: string, format: date-time}
                timeout: {type: string, x-kubernetes-validations: [{rule: "duration(self) > duration('0s')"}]}
                count: {type: integer, format: int32, minimum: 1}
                ratio: {type: number}
                enabled: {type: boolean}
                tags: {type: array, maxItems: 2, x-kubernetes-list-type: set, items: {type: string}}
                owner: {type: object, required: [name], properties: {name: {type: string}}}
                even: {type: integer, x-kubernetes-validations: [{rule: self % 2 == 0, message: must be even}]}
                odd: {type: integer, x-kubernetes-validations: [{rule: self % 2 == 1}]}
