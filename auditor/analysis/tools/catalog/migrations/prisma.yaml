# Prisma
programs: [prisma]
lists:
  migrating of migrate: deploy dev reset resolve
  migrating of db: execute push
examples:
  prisma migrate deploy: {effect: migrate}
