apiVersion: v2
name: levee
description: Three or five ActiveMQ brokers that replicate their Levee store
type: application
version: 2.0.0
kubeVersion: ">=1.25.0-0"
