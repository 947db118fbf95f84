# Symfony with Doctrine
programs: [console]
lists:
  migrating: doctrine:database:drop doctrine:migrations:execute doctrine:migrations:migrate doctrine:schema:drop
    doctrine:schema:update
examples:
  php bin/console doctrine:migrations:migrate: {effect: migrate}
