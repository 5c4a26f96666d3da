/**
 * Crash tests of distributed transactions: processes that halt at a point of the protocol, and what
 * both resources and the coordinator hold after others have recovered.
 *
 * <p>It may use every other module. What it finds is judged from outside of the processes that
 * worked, by what is stored and by what their clients were told.
 */
package io.levee.faults.xa;
