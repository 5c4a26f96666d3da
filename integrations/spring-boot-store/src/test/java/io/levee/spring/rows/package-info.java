/**
 * Tests job rows through the starter's public API, with several instances on one database. Each
 * contract runs on H2 in its own subclass, and on the servers in {@code PostgresRowsTest} and
 * {@code MariaDbRowsTest}.
 */
package io.levee.spring.rows;
