version: 1
ignores:
- {code: FieldUnknown, resource: shop/b, reason: test}
- {code: FieldUnknown, resource: default/c, reason: test}
