<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="tern small" tests="6" failures="0" errors="1" time="6.200">
  <testsuite name="run" tests="4" failures="0" errors="1" skipped="0" time="6.200">
    <properties><property name="store" value="etcd 3.4.23"/></properties>
    <testcase classname="tern.small.run" name="decided" time="6.200"/>
    <testcase classname="tern.small.run" name="no other violation" time="0"/>
    <testcase classname="tern.small.run" name="faults" time="0">
      <error message="#1 kill @leader → n1, during: process n1: still runs">#1 kill @leader → n1, during: process n1: still runs</error>
    </testcase>
    <testcase classname="tern.small.run" name="caveats" time="0"/>
    <system-out>Store: etcd 3.4.23</system-out>
  </testsuite>
  <testsuite name="expectations" tests="2" failures="0" errors="0" skipped="0" time="0">
    <properties><property name="store" value="etcd 3.4.23"/></properties>
    <testcase classname="tern.small.expectations" name="linearizable yes" time="0"/>
    <testcase classname="tern.small.expectations" name="writeOutage at most 3s" time="0"/>
  </testsuite>
</testsuites>
