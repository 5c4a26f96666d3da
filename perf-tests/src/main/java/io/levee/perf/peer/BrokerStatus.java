package io.levee.perf.peer;

import java.util.Map;

/**
 * A broker's own counters.
 *
 * @param blockedSends sends that flow control has stopped. ActiveMQ counts a synchronous send only
 *     while it waits for memory, and any other send permanently
 * @param memoryPercent of {@code memoryUsage}
 * @param storePercent of {@code storeUsage}
 * @param duplicates messages that a cursor has read from the store twice, and dropped
 * @param queueSizes the messages in each queue that is not empty
 * @param commitNumber Levee's last confirmed commit; 0 for another store
 */
public record BrokerStatus(
    long blockedSends,
    int memoryPercent,
    int storePercent,
    long duplicates,
    Map<String, Long> queueSizes,
    long commitNumber) {}
