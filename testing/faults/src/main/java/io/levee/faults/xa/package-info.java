/**
 * The workload {@link io.levee.faults.xa.XaOrders}, in which XA transactions turn orders into rows
 * and invoices, and the faults that are aimed at their steps.
 */
package io.levee.faults.xa;
