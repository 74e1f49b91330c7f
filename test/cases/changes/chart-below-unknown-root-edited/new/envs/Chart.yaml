{apiVersion: v2, name: envs, version: 1.0.0}
