# Migration frameworks with schema builders. Everything that is not listed here makes a migration unknown.

# The first framework whose `marker` is in a file applies. `forward`: the functions that run on an upgrade, in order.
# `arguments`, `this` and `names`: the receivers for their parameters, for `this`, and for global or imported names.
# `dialect`: the database if neither the migrations nor their project indicate one.
frameworks:
  typeorm: {suffixes: &javascript [cjs, js, mjs, ts], marker: '[qQ]ueryRunner|MigrationInterface', forward: [up], arguments: [typeorm]}
  mikro-orm: {suffixes: *javascript, marker: '@mikro-orm/migrations["'']|this\.addSql', forward: [up], this: mikro-orm}
  payload: {suffixes: *javascript, marker: '@payloadcms/db-(?!mongo)', forward: [up], arguments: [payload], names: sql tag}
  kysely: {suffixes: *javascript, marker: '\b[kK]ysely\b', forward: [up], arguments: [kysely], names: sql tag}
  node-pg-migrate: {suffixes: *javascript, marker: '\bpgm\b|node-pg-migrate', forward: [up], arguments: [pgm], dialect: postgres}
  sequelize: {suffixes: *javascript, marker: '[qQ]ueryInterface|\b[sS]equelize\b', forward: [up], arguments: [sequelize, sequelize types]}
  lucid: {suffixes: *javascript, marker: '@adonisjs/lucid/schema|Adonis/Lucid/Schema', forward: [up], this: lucid}
  knex: {suffixes: *javascript, marker: '\b[kK]nex\b|(?<!this)\.schema\s*\.(?:createTable|alterTable|table)\([^(),]+,', forward: [up], arguments: [knex]}
  ef-core: {suffixes: [cs], marker: '\bMigrationBuilder\b', forward: [Up], arguments: [ef], names: c#}
  laravel: {suffixes: [php], marker: 'Illuminate\\|\bSchema::', forward: [up], names: php}
  doctrine: {suffixes: [php], marker: 'Doctrine\\|->addSql\(', forward: [preUp, up, postUp], arguments: [doctrine schema], this: doctrine, names: php}
  ecto: {suffixes: [exs], marker: '\bEcto\.Migration\b', forward: [after_begin, up, change, before_commit], names: ecto, dialect: postgres}

# Words that indicate a database.
dialects:
  postgres: 'Npgsql|[pP]ostgre|jsonb|JSONB|timestamptz|(?:with|without) time zone|(?:WITH|WITHOUT) TIME ZONE|character varying|SERIAL|gen_random_uuid|uuid_generate|CONCURRENTLY|concurrently:|plpgsql'
  mysql: 'MySql:|MySQL:|MyS[qQ][lL]\d*Platform|InnoDB|AUTO_INCREMENT|auto_increment|utf8mb4|(?:TABLE|table) \\?`'
  tsql: 'SqlServer|nvarchar|uniqueidentifier|datetime2'
  sqlite: 'Sqlite:|db-sqlite|AUTOINCREMENT|type: "(?:TEXT|INTEGER)"|TABLE "temporary_'

# Drivers and settings that indicate the database of a project. Laravel's default setting, SQLite, indicates nothing.
drivers:
  postgres: '"(?:pg|pg-promise|postgres|@mikro-orm/postgresql|@(?:vercel/|payloadcms/db-(?:vercel-)?)postgres|@neondatabase/serverless)"\s*:|"Npgsql|:postgrex\b|(?:ext-|driver:\W{1,3})pdo_pgsql|(?:DB_CONNECTION|DATABASE_URL)\W{1,5}(?:pgsql|postgres)|\b(?:asyncpg|pg8000|psycopg2?)\b|(?i:sqlalchemy)(?:\.url = |\[[\w, ]{0,40})postgres'
  mysql: '"(?:@mikro-orm/)?(?:mysql2?|mariadb)"\s*:|EntityFrameworkCore\.MySql|MySql\.EntityFrameworkCore|:myxql\b|(?:ext-|driver:\W{1,3})pdo_mysql|(?:DB_CONNECTION|DATABASE_URL)\W{1,5}(?:mysql|mariadb)|(?i:\b(?:aiomysql|asyncmy|mysql-connector-python|mysqlclient|pymysql)\b)|sqlalchemy\.url = mysql'
  tsql: '"(?:mssql|tedious|@mikro-orm/mssql)"\s*:|EntityFrameworkCore\.SqlServer|:tds\b|DB_CONNECTION\W{1,5}sqlsrv|\b(?:mssql-django|pymssql)\b'
  sqlite: '"(?:sqlite3|better-sqlite3|@mikro-orm/sqlite|@payloadcms/db-sqlite)"\s*:|EntityFrameworkCore\.Sqlite|:ecto_sqlite3\b'

# The nodes of the tree-sitter grammars for each kind of expression. Comments name the parts.
nodes:
  ignored: comment php_tag import_statement using_directive namespace_use_declaration declare_statement empty_statement
    type_annotation type_arguments type_parameters type_alias_declaration interface_declaration class_heritage base_list
    base_clause class_interface_clause modifier accessibility_modifier override_modifier visibility_modifier static_modifier
    final_modifier readonly_modifier attribute_list optional_chain heredoc_start heredoc_end raw_string_start raw_string_end
    interpolation_start interpolation_brace interpolation_quote sigil_name preproc_nullable preproc_pragma preproc_region
    preproc_endregion break_statement continue_statement export_clause hash_bang_line catch_declaration documentation_comment
  name: identifier property_identifier name variable_name qualified_name relative_scope generic_name implicit_parameter alias this predefined_type
  constant: number integer float integer_literal real_literal character_literal true false boolean boolean_literal null
    null_literal nil undefined regex typeof_expression
  text: string_fragment string_content string_literal_content raw_string_content nowdoc_string quoted_content
  atom: atom keyword
  escape: escape_sequence
  shorthand: shorthand_property_identifier shorthand_property_identifier_pattern
  # only the first part has a value
  first: expression_statement parenthesized_expression await_expression as_expression satisfies_expression non_null_expression
    template_substitution interpolation arrow_expression_clause implicit_array_creation_expression
    collection_element expression_element
  # pieces of a text
  join: string template_string encapsed_string heredoc heredoc_body nowdoc nowdoc_body string_literal verbatim_string_literal
    raw_string_literal interpolated_string_expression quoted_atom sigil computed_property_name
  # values and pairs
  list: array object arguments argument_list array_creation_expression initializer_expression collection_expression list keywords
    tuple object_pattern array_pattern
  record: anonymous_object_creation_expression
  # optional key, value
  pair: pair pair_pattern argument array_element_initializer
  spread: spread_element variadic_unpacking
  # operands
  operator: binary_expression unary_expression binary_operator unary_operator
  computed: subscript_expression unary_op_expression prefix_unary_expression cast_expression map echo_statement
    throw_statement throw_expression
  # object, name
  member: member_expression member_access_expression class_constant_access_expression scoped_property_access_expression dot
  # function or class, arguments
  call: call_expression invocation_expression function_call_expression member_call_expression scoped_call_expression
  macro: call
  new: new_expression object_creation_expression
  # parameters, body
  function: function_declaration function_expression arrow_function method_definition method_declaration function_definition
    anonymous_function lambda_expression local_function_statement constructor_declaration
  return: return_statement
  # target, value
  declare: variable_declarator public_field_definition const_element property_element
  assign: assignment_expression
  modify: augmented_assignment_expression update_expression
  # statements; only a block has its own variables
  block: statement_block block compound_statement do_block
  sequence: program compilation_unit source export_statement class class_declaration anonymous_class class_body declaration_list
    namespace_declaration file_scoped_namespace_declaration namespace_definition lexical_declaration variable_declaration
    local_declaration_statement field_declaration const_declaration property_declaration
  # parts that may or may not run
  branch: if_statement else_clause else_if_clause else_block ternary_expression conditional_expression try_statement catch_clause
    finally_clause switch_statement switch_body switch_block switch_case switch_default case_statement default_statement
  # variable, items, body
  loop: for_in_statement foreach_statement

# The options and named arguments that set each field.
options:
  array: isArray
  cascade: cascade mode
  column: field
  columns: columns
  concurrently: concurrently Npgsql:CreatedConcurrently
  default: default Default defaultValue defaultValueSql
  counted: autoIncrement autoincrement isGenerated
  generated: generated sequenceGenerated expressionGenerated computedColumnSql asExpression rowVersion
    SqlServer:Identity Sqlite:Autoincrement Npgsql:ValueGenerationStrategy MySql:ValueGenerationStrategy
  length: length Length maxLength size precision total
  name: name tableName
  nullable: nullable allowNull isNullable null
  old_default: oldDefaultValue oldDefaultValueSql
  primary: primaryKey primary_key isPrimary
  required: notNull notnull Notnull NotNull
  scale: scale places
  schema: schema prefix
  to: to
  type: type Type
  unread: inserted_at updated_at alterNullable alterType like inherits truncate columnDefinition # their effect is not evaluated
  unsigned: unsigned
  values: values enum

# The SQL types for the types of frameworks.
types:
  biginteger: bigint
  binary_id: uuid
  dateonly: date
  datetime_immutable: timestamp
  datetimetz: timestamptz
  guid: uuid
  long: bigint
  map: jsonb
  mediuminteger: mediumint
  naive_datetime: timestamp
  naive_datetime_usec: timestamp
  smallinteger: smallint
  string: varchar(255)
  tinyinteger: tinyint
  unsignedbiginteger: bigint unsigned
  unsignedinteger: int unsigned
  unsignedmediuminteger: mediumint unsigned
  unsignedsmallinteger: smallint unsigned
  unsignedtinyinteger: tinyint unsigned
  utc_datetime: timestamp
  utc_datetime_usec: timestamp

# The methods of each receiver:   VERB PARAMETER... FIELD=VALUE... > RETURNED RECEIVER: METHOD...
#
# Verbs: `none` has no effect; `set` modifies the previous call; `describe` only holds fields for later calls; `each` runs a
#   function for each item; `append` extends a list; `identity` returns its argument. `operations.py` converts the others.
# Parameters set the field of the same name. `NAME:FIELD` sets another field, `*FIELD` takes all remaining arguments, and `_`
#   is ignored. `options` and `definition` are objects with options. `body` is a function that gets the returned receiver;
#   with `chained`, the call itself returns its own receiver. The value `$` is the name of the method, or its type argument.
#   `evaluates` runs the SQL expressions in the arguments, and `constraint` checks them for NOT NULL and primary keys.
# Methods: `.NAME` is a property or global name, `()` calls the receiver itself, and `new:NAME` is a constructor.
receivers:
  promise:
    none body > value: then catch finally
  value:
    each body: forEach map flatMap filter find some every each
    append: push
    none: includes join split trim toString toLowerCase toUpperCase startsWith endsWith slice substring toISOString getTime
      indexOf toArray count isEmpty isNotEmpty contains pluck values all replace toDateTimeString format getName
      findColumnByName toLocaleLowerCase
  library:
    none > value: log info warn warning error debug stringify parse now keys values entries isArray all resolve floor
      randomUUID uuid random empty
  javascript:
    none > library: .console .logger .JSON .Date .Object .Array .Promise .Math .crypto
    none > value: String Number Boolean parseInt Error new:Date new:Error
    none > external: require
    describe text: new:PgLiteral
    describe client=true: .NOW .UUIDV1 .UUIDV4 # imported from Sequelize
    none > sequelize types: .Sequelize .DataTypes .DataType
    identity value: new:Table new:TableColumn new:TableIndex new:TableForeignKey new:TableUnique new:TableCheck
  sql tag:
    include: javascript
    describe text > sql text: sql
    none > sql helpers: .sql
  sql helpers:
    describe text > sql text: raw ref
  sql text:
    sql > value: execute
  c#:
    none > value: new:Guid new:DateTime new:DateTimeOffset new:TimeSpan new:DateOnly new:TimeOnly nameof
      .Guid .DateTime .DateTimeOffset .TimeSpan .DateOnly .TimeOnly .string
    none > library: .Array
  php:
    none > laravel: .Schema .Illuminate\Support\Facades\Schema
    none > laravel db: .DB .Illuminate\Support\Facades\DB
    none > library: .Log .Str .Carbon .Carbon\Carbon
    none > external: config env
    none > value: now count in_array empty isset is_null is_array json_encode json_decode sprintf implode explode trim
      strtolower str_replace str_contains array_key_exists date time collect new:Exception new:RuntimeException

  # Queries of Knex, Kysely and Laravel
  rows:
    set filtered=true: whereIn whereNull whereNotNull whereNot whereLike whereRef whereColumn whereBetween
    set where: where andWhere whereRaw
    set _ where: whereNotIn
    set verb=delete: del delete
    set verb=truncate: truncate
    set values value verb=update: update set
    set partial=true: limit join leftJoin innerJoin
    set table: from into table
    none: select selectAll distinct orderBy groupBy insertUsing insert insertGetId insertOrIgnore values returning
      transacting orWhere orWhereIn orWhereNotIn orWhereNull count max
    none > value: get cursor first pluck value exists doesntExist execute executeTakeFirst columnInfo
    each _ body > value: chunk chunkById each forEach map
  laravel rows:
    include: rows
    set filtered verb=delete: delete

  knex:
    none > knex schema: .schema
    none > knex functions: .fn
    none body: transaction
    sql text > knex query: raw
    describe text > sql text: ref
    describe table > rows: () table from
    describe evaluates=true > rows: select
    describe > rows: insert batchInsert
  knex query:
    none: transacting
  knex functions:
    describe text=now(): now
    describe text=gen_random_uuid(): uuid
  knex schema:
    describe schema: withSchema
    sql text: raw
    create table body chained=true > knex table: createTable createTableIfNotExists
    describe table body chained=true > knex table: table alterTable
    drop table: dropTable dropTableIfExists
    drop table kind=view: dropView dropViewIfExists dropMaterializedView dropMaterializedViewIfExists
    rename table to: renameTable
    none > value: hasTable hasColumn
  knex table:
    add column type=$ > knex column: integer bigInteger bigint tinyint smallint mediumint boolean date time json jsonb uuid float double
    add column type=timestamptz > knex column: datetime timestamp
    add column type type=text > knex column: text specificType
    add column length type=$ > knex column: string varchar binary
    add column length scale type=$ length=8 scale=2 > knex column: decimal
    add column values type=enum > knex column: enu enum
    add column column=id type=serial primary=true > knex column: increments
    add column column=id type=bigserial primary=true > knex column: bigIncrements
    add column= suffixes=created_at,updated_at type=timestamptz: timestamps
    drop_column column= suffixes=created_at,updated_at: dropTimestamps
    drop_column *columns: dropColumn dropColumns
    rename_column column to: renameColumn
    alter column nullable=true: setNullable
    alter column nullable=false: dropNullable
    index: index
    describe > knex column: foreign
    alter columns required=true: primary
    none constraint=true: check
    none: unique comment engine charset collate dropIndex dropUnique dropForeign dropPrimary dropChecks
  knex column:
    set nullable=false: notNullable notNull
    set nullable=true: nullable
    set primary=true: primary
    set unsigned=true: unsigned
    set indexed=true: index
    set default: defaultTo default
    set options verb=redefine: alter
    none: references inTable on onDelete onUpdate withKeyName deferrable unique comment after first collate checkIn checkPositive

  lucid:
    none > knex schema: .schema
    describe text=now(): now
    sql text > knex query: raw rawQuery
    none: .db
    none body: defer
    describe table > rows: from table

  kysely:
    none: .schema
    describe schema: withSchema
    create table > kysely table: createTable
    describe table > kysely table: alterTable
    drop table > kysely statement: dropTable
    drop table kind=view > kysely statement: dropView
    drop table kind=type > kysely statement: dropType
    create table kind=enum > kysely statement: createType
    index > kysely statement: createIndex
    describe > kysely statement: dropIndex createSchema
    describe table > rows: selectFrom insertInto updateTable
    delete table > rows: deleteFrom
  kysely statement:
    set table: on
    set values: asEnum
    set cascade=true: cascade
    none: execute ifExists ifNotExists column columns unique using where expression nullsNotDistinct
  kysely table:
    add column type body chained=true > kysely column: addColumn
    redefine column type body chained=true > kysely column: modifyColumn
    alter column body chained=true > kysely column: alterColumn
    drop_column column: dropColumn
    rename_column column to: renameColumn
    rename to: renameTo
    alter _ columns required=true: addPrimaryKeyConstraint
    none constraint=true: addCheckConstraint
    none: execute ifExists ifNotExists addUniqueConstraint addForeignKeyConstraint
      dropConstraint onDelete onUpdate
  kysely column:
    set nullable=false: notNull setNotNull
    set nullable=true: dropNotNull
    set primary=true: primaryKey
    set generated=true: autoIncrement generatedAlwaysAs generatedAlwaysAsIdentity generatedByDefaultAsIdentity
    set default: defaultTo setDefault
    set default=null: dropDefault
    set type: setDataType
    none: references unique check stored onDelete onUpdate ifNotExists

  typeorm:
    none: .manager .connection startTransaction commitTransaction
    sql text > value: query
    create options nullable=false: createTable
    drop table: dropTable
    rename table to: renameTable
    truncate table: clearTable
    add table options nullable=false: addColumn
    add table columns nullable=false: addColumns
    drop_column table *columns: dropColumn dropColumns
    rename_column table column to: renameColumn
    index table: createIndex createIndices
    none > typeorm rows: getRepository
    include: typeorm rows
    none > value: hasTable hasColumn getTable createForeignKey createForeignKeys dropForeignKey dropForeignKeys dropIndex
      createUniqueConstraint dropUniqueConstraint dropCheckConstraint
    describe constraint=true > value: createCheckConstraint
  typeorm rows:
    describe > value: save insert find findBy findOne findOneBy count
  mikro-orm:
    sql text > value: addSql execute
  payload:
    none: .db .payload .drizzle
    none > library: .logger
    sql text > value: execute run

  sequelize:
    include: sequelize types
    none: .sequelize .context .queryInterface getQueryInterface commit rollback
    none _ body: transaction
    sql text > value: query
    create table columns options > value: createTable
    drop table options > value: dropTable
    rename table to > value: renameTable
    add table column definition > value: addColumn
    redefine table column definition > value: changeColumn
    drop_column table column > value: removeColumn
    rename_column table column to > value: renameColumn
    index table options options > value: addIndex
    delete table where options > value: bulkDelete
    update table values where > value: bulkUpdate
    describe constraint=true > value: addConstraint
    none > value: removeIndex removeConstraint bulkInsert describeTable showAllTables showIndex tableExists getDialect
  sequelize types:
    none: .DataTypes
    describe type=$: .STRING .TEXT .CITEXT .CHAR .INTEGER .BIGINT .SMALLINT .TINYINT .FLOAT .DOUBLE .REAL .DECIMAL .BOOLEAN .DATEONLY
      .TIME .UUID .JSON .JSONB .BLOB .ENUM .INET
    describe length scale type=$: STRING TEXT CHAR INTEGER BIGINT SMALLINT TINYINT FLOAT DOUBLE DECIMAL BLOB BOOLEAN
    describe type=timestamptz: .DATE DATE
    describe *values type=enum: ENUM
    describe type=null: ARRAY GEOMETRY
    describe client=true: .NOW .UUIDV1 .UUIDV4 # these defaults are not stored in the database
    set unsigned=true: .UNSIGNED
    describe text: literal col
    describe function: fn

  pgm:
    none: .db
    sql text unread > value: sql
    sql text > value: query select
    describe text: func
    create table columns options > value: createTable
    create table values kind=enum > value: createType
    drop table options > value: dropTable
    drop table options kind=view > value: dropView dropMaterializedView
    drop table options kind=type > value: dropType
    rename table to > value: renameTable
    add table columns > value: addColumn addColumns
    alter table column options > value: alterColumn
    drop_column table columns options > value: dropColumn dropColumns
    rename_column table column to > value: renameColumn
    index table _ options > value: createIndex addIndex
    describe constraint=true > value: addConstraint createConstraint
    none > value: dropIndex dropConstraint renameConstraint createExtension createSchema createSequence noTransaction

  ef:
    sql sql:text > value: Sql
    create name:table body schema > ef table: CreateTable
    drop name:table schema > ef operation: DropTable
    drop name:table schema kind=sequence > ef operation: DropSequence
    rename name:table schema newName:to newSchema:new_schema > ef operation: RenameTable
    add name:column table type unread type=$ nullable=false > ef operation: AddColumn
    alter name:column table type unread type=$ nullable=false > ef operation: AlterColumn
    drop_column name:column table schema > ef operation: DropColumn
    rename_column name:column table newName:to schema > ef operation: RenameColumn
    index name table > ef operation: CreateIndex
    describe > ef operation: DropIndex RenameIndex AddForeignKey DropForeignKey AddPrimaryKey DropPrimaryKey AddUniqueConstraint
      DropUniqueConstraint DropCheckConstraint EnsureSchema CreateSequence InsertData DeleteData AlterTable
    describe constraint=true > ef operation: AddCheckConstraint
    update table keyColumns:where where=key > ef operation: UpdateData
    describe > ef table: AlterDatabase # an `OldAnnotation` can remove an enum or extension
    none > value: IsNpgsql IsSqlServer IsSqlite IsMySql
  ef table:
    add type name:column type=$ nullable=false > ef operation: Column
    none: Annotation
    none name body > ef key: PrimaryKey ForeignKey UniqueConstraint CheckConstraint
  ef key:
    none: Annotation
  ef operation:
    set option value: Annotation
    none: OldAnnotation

  laravel:
    none: connection disableForeignKeyConstraints enableForeignKeyConstraints
    none body: withoutForeignKeyConstraints
    none > laravel db: getConnection
    create table body > laravel table: create
    describe table body > laravel table: table
    drop table: drop dropIfExists
    rename from:table to: rename
    drop_column table columns: dropColumns
    none > value: hasTable hasColumn hasColumns hasIndex getColumnListing getColumnType getIndexes getForeignKeys
  laravel db:
    none: connection getPdo getDoctrineSchemaManager getDatabasePlatform beginTransaction commit rollBack
    none body: transaction
    sql text > value: statement unprepared select selectOne insert update delete
    describe text: raw
    describe table > laravel rows: table
    none > value: getDriverName getAttribute getTablePrefix getDatabaseName listTableIndexes registerDoctrineTypeMapping
  laravel table:
    none > value: .engine .charset .collation
    add column generated unsigned type=$ nullable=false > laravel column: integer bigInteger mediumInteger smallInteger tinyInteger
      unsignedInteger unsignedBigInteger unsignedMediumInteger unsignedSmallInteger unsignedTinyInteger
    add column column=$ type=$ nullable=false > laravel column: text tinyText mediumText longText boolean date dateTime dateTimeTz time
      timestamp timestampTz year json jsonb uuid ulid binary ipAddress macAddress
    add column type type=$ nullable=false > laravel column: float double # with a precision, the type is unknown
    add column length type=$ length=255 nullable=false > laravel column: string char
    add column length scale type=$ length=8 scale=2 nullable=false > laravel column: decimal
    add column values type=enum nullable=false > laravel column: enum
    add column type=unsignedBigInteger nullable=false > laravel column: foreignId
    add column type=uuid nullable=false > laravel column: foreignUuid
    add column type=ulid nullable=false > laravel column: foreignUlid
    add column column=id type=unsignedBigInteger primary=true generated=true > laravel column: id bigIncrements
    add column type=unsignedInteger primary=true generated=true > laravel column: increments
    add column column=deleted_at type=timestamp > laravel column: softDeletes softDeletesTz
    add column=remember_token type=string length=100 > laravel column: rememberToken
    add column= suffixes=created_at,updated_at type=timestamp: timestamps timestampsTz nullableTimestamps
    add column suffixes=_id,_type nullable=false: morphs uuidMorphs ulidMorphs
    add column suffixes=_id,_type: nullableMorphs nullableUuidMorphs nullableUlidMorphs
    drop_column *columns: dropColumn dropConstrainedForeignId
    drop_column column column=deleted_at: dropSoftDeletes dropSoftDeletesTz
    drop_column column= suffixes=created_at,updated_at: dropTimestamps dropTimestampsTz
    drop_column column suffixes=_id,_type: dropMorphs
    rename_column from:column to: renameColumn
    none _ body: after
    index > laravel column: index
    alter columns required=true > laravel column: primary
    describe > laravel column: foreign unique fullText
    none: dropIndex dropUnique dropForeign dropPrimary dropFullText renameIndex comment engine charset collation
  laravel column:
    set value:nullable nullable=true explicit=true: nullable
    set value:default: default
    set generated=true: useCurrent autoIncrement storedAs virtualAs
    set unsigned=true: unsigned
    set indexed=true: index
    set concurrently=true: online
    set verb=change: change
    describe: constrained references # later modifiers apply to the foreign key, not to the column
    none: on onDelete onUpdate cascadeOnDelete cascadeOnUpdate nullOnDelete restrictOnDelete restrictOnUpdate noActionOnDelete
      unique primary after first comment charset collation useCurrentOnUpdate

  doctrine:
    none: .connection .platform getDatabasePlatform
    sql text > value: addSql executeStatement executeQuery executeUpdate fetchOne fetchAssociative fetchAllAssociative fetchFirstColumn
    none > value: abortIf skipIf warnIf write getName insert
  doctrine schema:
    create table > doctrine table: createTable
    describe table > doctrine table: getTable
    drop table: dropTable
    none > value: hasTable
  doctrine table:
    add column type options required=true > value: addColumn
    drop_column column: dropColumn
    index: addIndex addUniqueIndex
    none: setPrimaryKey dropPrimaryKey addForeignKeyConstraint removeForeignKey dropIndex renameIndex addOption
    none > value: hasColumn hasIndex hasForeignKey getIndexes getForeignKeys
    alter column > doctrine column: getColumn
    alter column options: modifyColumn changeColumn
  doctrine column:
    set required: setNotnull
    set default: setDefault
    set length: setLength
    set options: setOptions

  # `create table(:users)` is the method `create_table`, whose second argument contains the options of `table`
  ecto:
    sql text > value: execute
    create table options body primary=true > ecto table: create_table
    describe table options body > ecto table: alter_table
    drop table options options: drop_table
    rename table options options: rename_table
    rename_column table options column options: rename_column
    index table _ options: create_index create_unique_index
    describe table options: table
    describe text: fragment
    describe _ options type=bigint: references
    none > value: flush drop_index drop_unique_index rename_index drop_constraint
    describe constraint=true > value: create_constraint
    none > ecto repository: repo
    none > mix: .Mix
  mix:
    none > value: env target
  ecto repository:
    sql text > value: query query!
  ecto table:
    include: ecto
    add column type options: add add_if_not_exists
    alter column type options: modify
    drop_column column: remove remove_if_exists
    add options column= suffixes=inserted_at,updated_at type=timestamp nullable=false: timestamps
