apiVersion: v2
name: any
version: 1.0.0
