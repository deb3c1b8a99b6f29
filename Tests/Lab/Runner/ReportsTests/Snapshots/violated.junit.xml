<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="tern small" tests="5" failures="1" errors="0" time="6.200">
  <testsuite name="expectations" tests="2" failures="1" errors="0" skipped="0" time="6.200">
    <testcase classname="tern.small.expectations" name="linearizable yes" time="0">
      <failure message="A read missed an acknowledged write. Expected yes, observed no.
Reproduce: tern run small --seed 7">A read missed an acknowledged write. Expected yes, observed no.
Reproduce: tern run small --seed 7</failure>
    </testcase>
    <testcase classname="tern.small.expectations" name="writeOutage at most 3s" time="0"/>
  </testsuite>
  <testsuite name="faults" tests="3" failures="0" errors="0" skipped="0" time="6.200">
    <testcase classname="tern.small.faults" name="#1 kill @leader → n1, before: process n1" time="0"/>
    <testcase classname="tern.small.faults" name="#1 kill @leader → n1, during: process n1" time="0"/>
    <testcase classname="tern.small.faults" name="#1 kill @leader → n1, after: process n1" time="0"/>
  </testsuite>
</testsuites>
