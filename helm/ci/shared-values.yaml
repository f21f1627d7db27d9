# A cluster that several teams share.
requestLog:
  mode: slow
tracing:
  endpoint: http://collector.observability:4318
  headersSecret: collector
clientLimits:
  requestsPerSecond: 1000000
  watches: 100
  lockWaits: 50
  overrides:
    batch: { requestsPerSecond: 100, lockWaits: 0 }
    'a,"b"': { watches: 5 }
  trustedProxies: [10.0.0.0/8, 'fd00::/8']
configFile:
  existingSecret: settings
ui:
  enabled: false
