/**
 * JMS clients that send and consume while brokers fail, and the oracle that checks what they saw.
 * Nothing here reads a broker's state other than through JMS.
 */
package io.levee.faults.cluster.load;
