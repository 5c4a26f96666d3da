/**
 * The campaign of {@code scripts/exactly-once}. Long-lived workers consume an order, insert a row
 * and send an invoice in one XA transaction, while brokers and transaction managers are killed and
 * transactions time out. This package injects the faults and holds the oracle.
 */
package io.levee.faults.cluster.exactlyonce;
