/**
 * {@code levee delete}, {@code move}, {@code purge}, {@code run-now} and {@code dlq retry}: offline
 * edits.
 */
@Internal
package io.levee.cli.edit;

import io.levee.store.Internal;
