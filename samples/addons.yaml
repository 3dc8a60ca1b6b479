# yaml-language-server: $schema=../docs/definition.schema.json
# One add-on of each kind. The addresses and checksums are examples: after you replace an address, run
# `hakube addons pin`. docs/addon-sources.md explains each form.
masters: [10.20.0.10, 10.20.0.11, 10.20.0.12]
workers: [10.20.0.20, 10.20.0.21]

addons:
  # A manifest on a web server.
  - name: shop-crds
    manifest:
      url: https://git.example/shop/raw/crds.yaml?ref=v1.4.0
      sha256: 1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a1a

  # A chart in a Helm repository. The second file of values wins.
  - name: shop
    namespace: shop
    chart:
      repository: https://charts.example
      name: shop
      version: 1.4.0
      sha256: 2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b2b
    values: [./addons/shop.yaml, ./addons/shop-production.yaml]
    images: [registry.example/shop:1.4.0]

  # A chart in an OCI registry. For a private one, add ca and credentialsFile next to sha256.
  - name: database
    namespace: shop
    chart:
      repository: oci://registry.example/charts
      name: database
      version: 2.0.1
      sha256: 3c3c3c3c3c3c3c3c3c3c3c3c3c3c3c3c3c3c3c3c3c3c3c3c3c3c3c3c3c3c3c3c
    values: { size: 10Gi }

  # The archive of a chart on a web server.
  - name: search
    chart:
      url: https://files.example/search-0.9.0.tgz
      sha256: 4d4d4d4d4d4d4d4d4d4d4d4d4d4d4d4d4d4d4d4d4d4d4d4d4d4d4d4d4d4d4d4d

  # A chart in a directory.
  - { name: banner, chart: ./addons/banner, values: { text: Welcome } }

  # One file, a directory, and a kustomization with a base.
  - { name: priority, manifest: ./addons/priority.yaml }
  - { name: limits, namespace: shop, manifest: ./addons/limits }
  - { name: accounts, namespace: shop, manifest: ./addons/accounts/production }

  # Objects in the definition itself.
  - name: team
    manifest:
      - { apiVersion: v1, kind: Namespace, metadata: { name: team } }
