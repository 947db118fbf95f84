"""Migration files in the layouts of several tools."""

MADE = "CREATE TABLE parcel (id bigserial PRIMARY KEY, label text);\n"
LESS = "ALTER TABLE parcel DROP COLUMN label;\n"
TABLE = '<createTable tableName="parcel"><column name="label" type="text"/></createTable>'
LOG = '<databaseChangeLog xmlns="http://www.liquibase.org/xml/ns/dbchangelog">%s</databaseChangeLog>'
