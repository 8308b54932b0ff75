<?xml version="1.0"?>
<!-- The part of a fence agent's manual that its metadata tells. -->
<xsl:stylesheet version="1.0" xmlns:xsl="http://www.w3.org/1999/XSL/Transform">
  <xsl:include href="roff.xsl"/>

  <xsl:template match="/resource-agent">
    <xsl:call-template name="head">
      <xsl:with-param name="name" select="@name"/>
      <xsl:with-param name="section" select="8"/>
      <xsl:with-param name="manual" select="'Fence agents'"/>
      <xsl:with-param name="what" select="@shortdesc"/>
    </xsl:call-template>
    <xsl:variable name="parameters">\fBip=\fR\fIADDRESS\fR [\fIPARAMETER\fR=\fIVALUE\fR]...</xsl:variable>
    <xsl:value-of select="concat('.SH SYNOPSIS&#10;',
                                 '\fBpcs stonith create\fR \fIID\fR \fB', @name, '\fR ', $parameters, '&#10;.br&#10;',
                                 '\fBcrm configure primitive\fR \fIID\fR \fBstonith:', @name, ' params\fR ',
                                 $parameters, '&#10;.br&#10;\fB', @name, '\fR [\fIOPTION\fR]...&#10;.SH DESCRIPTION&#10;')"/>
    <xsl:call-template name="line">
      <xsl:with-param name="text" select="longdesc"/>
    </xsl:call-template>
    <xsl:text>.SH OPTIONS
The name in parentheses is used in the cluster configuration and on standard input.
When called without options, the agent reads one NAME=VALUE pair per line from standard input.
</xsl:text>
    <xsl:apply-templates select="parameters/parameter[not(@deprecated = 1)]"/>
  </xsl:template>

  <!-- getopt tells the forms on the command line, like "-a, &#45;-ip=[ip]". -->
  <xsl:template match="parameter">
    <xsl:variable name="argument" select="substring-before(substring-after(getopt/@mixed, '=['), ']')"/>
    <xsl:text>.TP&#10;\fB</xsl:text>
    <xsl:call-template name="escape">
      <xsl:with-param name="text" select="substring-before(concat(getopt/@mixed, '=['), '=[')"/>
    </xsl:call-template>
    <xsl:text>\fR</xsl:text>
    <xsl:if test="$argument != ''">
      <xsl:value-of select="concat('=\fI', $argument, '\fR')"/>
    </xsl:if>
    <xsl:variable name="notes">
      <xsl:value-of select="@name"/>
      <xsl:if test="@obsoletes">
        <xsl:value-of select="concat(' or ', @obsoletes)"/>
      </xsl:if>
      <xsl:if test="@required = 1">; required</xsl:if>
      <xsl:if test="content/@default">
        <xsl:value-of select="concat('; default: ', content/@default)"/>
      </xsl:if>
    </xsl:variable>
    <xsl:text> (</xsl:text>
    <xsl:call-template name="escape">
      <xsl:with-param name="text" select="$notes"/>
    </xsl:call-template>
    <xsl:text>)&#10;</xsl:text>
    <xsl:variable name="text">
      <xsl:value-of select="concat(shortdesc, '.')"/>
      <xsl:for-each select="content/option">
        <xsl:if test="position() = 1"> One of:</xsl:if>
        <xsl:if test="position() &gt; 1">,</xsl:if>
        <xsl:value-of select="concat(' ', @value)"/>
      </xsl:for-each>
      <xsl:if test="content/option">.</xsl:if>
    </xsl:variable>
    <xsl:call-template name="line">
      <xsl:with-param name="text" select="$text"/>
    </xsl:call-template>
  </xsl:template>
</xsl:stylesheet>
