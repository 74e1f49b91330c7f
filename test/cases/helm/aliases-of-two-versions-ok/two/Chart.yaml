apiVersion: v2
name: sub
version: 2.0.0
