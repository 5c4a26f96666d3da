/**
 * Encodes the store's keys and values: key families, record layouts, value checksums, and their
 * text form.
 *
 * <p>This package does not know when or why a record is written.
 */
@Internal
package io.levee.leveldb.key;

import io.levee.store.Internal;
