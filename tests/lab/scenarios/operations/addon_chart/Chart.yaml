apiVersion: v2
name: diary
version: 1.0.0
