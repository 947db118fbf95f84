# Alibaba Cloud Object Storage Service
programs: [aliyun-oss, aliyun-oss-website, ossutil, ossutil64]
commands:
  "*": {platform: source, waits: always}
examples:
  aliyun-oss upload ./site: {effect: unknown, platform: source, waits: true}
