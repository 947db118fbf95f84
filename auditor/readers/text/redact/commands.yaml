# Programs that take a password as an argument. Keep each list sorted.

# Program -> its options whose value is a password, besides options with a secret word. Words that must follow the
# program come first.
password_options:
  7z: -p
  az: -p
  buildah: login -p
  cf: login -p
  codecov: -t
  cosign: login -p
  cqlsh: -p
  crane: login -p
  docker: login -p
  gh: secret set -b --body
  helm: login -p
  kubectl: create secret --from-literal
  ldapadd: -w
  ldapmodify: -w
  ldapsearch: -w
  mariadb: -p
  mariadb-dump: -p
  mongo: -p
  mongodump: -p
  mongorestore: -p
  mongosh: -p
  mosquitto_pub: -P
  mysql: -p
  mysqladmin: -p
  mysqldump: -p
  mysqlimport: -p
  nerdctl: login -p
  notation: login -p
  nuget: push -k
  oc: login -p
  openssl: -k
  oras: -p
  podman: login -p
  poetry: publish -p
  rabbitmqadmin: -p
  redis-cli: -a
  regctl: login -p
  security: -p -P
  skopeo: login -p
  sqlcmd: -P
  sshpass: -p
  twine: -p
  unzip: -P
  valkey-cli: -a
  zip: -P

# Program -> its options whose value is `USER:PASSWORD`.
login_options:
  curl: -u -U --user --proxy-user
  http: -a
  https: -a
  lftp: -u
  smbclient: -U

# Text that a command contains -> a pattern that ends before the password, or that has it in the group `value`.
positions:
  .pgpass: ':[\d*]+:[\w*-]+:[\w*-]+:(?P<value>[^\s"'']{1,200})["'']? *>'
  "::add-mask::": '::add-mask::'
  "@tcp(": '\w:(?P<value>[^\s"'':]{1,200})@tcp\('
  ConvertTo-SecureString: 'ConvertTo-SecureString(?: +-(?:String|AsPlainText|Force))* +(?=["''])'
  SecureString --value: 'SecureString --value +'
  chpasswd: '\w:(?P<value>[^"''|:\n]{1,200}?)["'']? *\| *(?:sudo +)?chpasswd'
  "curl ": 'curl[^\n|;]{0,300}? ["'']?[\w.-]{1,100}:(?P<value>[^\s"''@:/]{1,200})@[\w-]+\.'
  htpasswd: 'htpasswd +-(?=\w*b)(?:\w*n\w*|\w+ +\S+) +\S+ +'
  jdbc:oracle: 'jdbc:oracle:\w+:\w+/(?P<value>[^\s@"'']{1,200})@'
  keyvault secret set: 'keyvault secret set.{0,300}? --value +'
  pulumi config: 'pulumi config set --secret +\S+ +'
  rabbitmqctl: 'rabbitmqctl (?:add_user|change_password) +\S+ +'
  requirepass: 'requirepass +'
  set_sensitive: 'set_sensitive *\{[^{}]{0,200}?\bvalue *= *(?=")'
  signtool: 'signtool.{0,300}? /p +'
  snyk auth: 'snyk auth +(?!-)'
  sonar.login: 'sonar\.login='
  sqlplus: 'sqlplus(?: +-\w+)* +["'']?\w+/(?P<value>[^\s@"'']+)'
  vault login: 'vault login(?: +-\S+)* +(?P<value>[\w.-]*\d[\w.-]*+)(?!=)'
  "wget ": 'wget[^\n|;]{0,300}? ["'']?[\w.-]{1,100}:(?P<value>[^\s"''@:/]{1,200})@[\w-]+\.'
