namespace: shop
resources: [shop.yaml]
configMapGenerator:
- name: settings
  literals: [GREETING=welcome, PGHOST=db, PGUSER=postgres, PGCONNECT_TIMEOUT=5, MODEL_URL=http://iris/v2/models/iris/infer]
- name: nginx
  files: [nginx.conf]
