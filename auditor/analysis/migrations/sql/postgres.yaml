# Functions of PostgreSQL. Keep each list sorted.

# Functions of PostgreSQL with a new result for each row. As a default of a new column, they rewrite the whole table.
# Add a function that PostgreSQL documents as volatile.
volatile_functions:
  - clock_timestamp
  - gen_random_uuid
  - nextval
  - random
  - timeofday
  - uuid_generate_v1
  - uuid_generate_v4
  - uuidv4
  - uuidv7
