image: { repository: registry.example/moldau }
security: { certificates: operator, clientCertificates: true }
operator:
  enabled: true
  namespaces:
    shop: { prefixes: [shop-] }
