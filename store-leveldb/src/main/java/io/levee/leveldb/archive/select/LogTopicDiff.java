package io.levee.leveldb.archive.select;

import io.levee.leveldb.key.TopicRecord;

/**
 * The record of one log topic id before and after a range.
 *
 * @param first that of an empty topic, if it was created during the range
 */
record LogTopicDiff(TopicRecord first, TopicRecord last) {}
