apiVersion: v2
name: raftdb
description: A distributed key-value store on the Raft consensus protocol.
type: application
# Version of the chart.
version: 0.9.0
# Version of the program, and the default tag of its image.
appVersion: 0.9.0
# preStop.sleep is on by default from 1.30 on.
kubeVersion: '>=1.30.0-0'
keywords: [key-value store, raft, consensus, configuration]
