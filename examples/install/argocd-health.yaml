# A patch for the ConfigMap argocd-cm. See docs/operator/flux-and-argocd.md.
data:
  resource.customizations: |
    apps.gitlab.com/GitLabCore:
      health.lua: &health |
        local health = {status = "Progressing", message = "the operator has not looked at it yet"}
        local status = obj.status or {}
        if status.observedGeneration ~= nil and status.observedGeneration ~= obj.metadata.generation then
          return health
        end
        local isWarning = {ConfigWarning = true, ChangeWarning = true, SpecWarning = true}
        local warnings = ""
        for _, condition in ipairs(status.conditions or {}) do
          if isWarning[condition.type] and condition.status == "True" then
            warnings = warnings .. "\n" .. condition.type .. ": " .. condition.message
          end
        end
        if status.observedGeneration ~= nil and obj.spec ~= nil and obj.spec.suspend == true then
          return {status = "Healthy", message = "spec.suspend is set: the operator applies nothing" .. warnings}
        end
        for _, condition in ipairs(status.conditions or {}) do
          if condition.type == "Stalled" and condition.status == "True" then
            return {status = "Degraded", message = condition.message .. warnings}
          end
          if condition.type == "Ready" then
            health.message = condition.message .. warnings
            if condition.status == "True" then
              health.status = "Healthy"
            end
          end
        end
        return health
    apps.gitlab.com/GitLabSecrets:
      health.lua: *health
    apps.gitlab.com/Siphon:
      health.lua: *health
    apps.gitlab.com/Orbit:
      health.lua: *health
    harbor.harbor-operator.io/*:
      health.lua: *health
