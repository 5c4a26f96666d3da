/**
 * {@code levee delete}, {@code move}, {@code purge}, {@code remove}, {@code run-now} and {@code dlq
 * retry}: the edits of a stopped or running store.
 */
@Internal
package io.levee.cli.edit;

import io.levee.store.Internal;
