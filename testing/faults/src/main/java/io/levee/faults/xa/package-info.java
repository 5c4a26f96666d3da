/**
 * The workload {@link io.levee.faults.xa.XaOrders}, in which XA transactions turn orders into rows
 * and invoices, and the faults that are aimed at their steps.
 *
 * <p>{@code levee perf xa-crashes} has no levee-narayana, Spring or driver but H2's, so the classes
 * of {@link io.levee.faults.xa.XaCrashCampaign} must not load them.
 */
package io.levee.faults.xa;
