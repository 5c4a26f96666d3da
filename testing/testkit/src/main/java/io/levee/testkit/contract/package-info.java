/**
 * The base class of the store contracts, and the contracts for the store as a whole: transactions,
 * concurrency, life cycle, collections and disk use.
 */
@Internal
package io.levee.testkit.contract;

import io.levee.store.Internal;
