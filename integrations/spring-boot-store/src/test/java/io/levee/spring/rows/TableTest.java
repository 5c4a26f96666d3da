package io.levee.spring.rows;

import org.junit.jupiter.api.Tag;

/** The contract on H2. */
@Tag("slow")
final class TableTest extends TableContract {}
