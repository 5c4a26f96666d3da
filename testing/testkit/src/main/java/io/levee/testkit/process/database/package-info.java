/**
 * Private PostgreSQL and MariaDB servers from Debian's packages, for tests and campaigns. Needs no
 * JDBC driver.
 */
@Internal
package io.levee.testkit.process.database;

import io.levee.store.Internal;
