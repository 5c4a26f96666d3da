apiVersion: v2
name: levee
description: Three or five ActiveMQ brokers that replicate their Levee store
type: application
version: 3.0.0-SNAPSHOT
kubeVersion: ">=1.25.0-0"
