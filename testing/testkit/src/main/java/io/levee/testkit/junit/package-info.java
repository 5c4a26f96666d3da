/** Settings for all of Levee's tests. The root POM tells JUnit to load them. */
@Internal
package io.levee.testkit.junit;

import io.levee.store.Internal;
