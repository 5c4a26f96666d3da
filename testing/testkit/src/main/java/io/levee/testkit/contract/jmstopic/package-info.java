/** Contracts for JMS topics: durable subscriptions and retained values. */
@Internal
package io.levee.testkit.contract.jmstopic;

import io.levee.store.Internal;
