/** Settings for all of Levee's tests. JUnit loads them where extension auto-detection is on. */
@Internal
package io.levee.testkit.junit;

import io.levee.store.Internal;
