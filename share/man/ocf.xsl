<?xml version="1.0"?>
<!-- The part of an OCF agent's manual that its metadata tells. -->
<xsl:stylesheet version="1.0" xmlns:xsl="http://www.w3.org/1999/XSL/Transform">
  <xsl:include href="roff.xsl"/>

  <xsl:template match="/resource-agent">
    <xsl:call-template name="head">
      <xsl:with-param name="name" select="concat('ocf_twinsite_', @name)"/>
      <xsl:with-param name="section" select="7"/>
      <xsl:with-param name="manual" select="'OCF resource agents'"/>
      <xsl:with-param name="what" select="shortdesc"/>
    </xsl:call-template>
    <xsl:text>.SH SYNOPSIS&#10;\fBpcs resource create\fR</xsl:text>
    <xsl:call-template name="resource"/>
    <xsl:if test="actions/action[@name = 'promote']"> \fBpromotable\fR</xsl:if>
    <xsl:text>&#10;.br&#10;\fBcrm configure primitive\fR</xsl:text>
    <xsl:call-template name="resource">
      <xsl:with-param name="params"> \fBparams\fR</xsl:with-param>
    </xsl:call-template>
    <xsl:text>&#10;.SH DESCRIPTION&#10;</xsl:text>
    <xsl:call-template name="line">
      <xsl:with-param name="text" select="longdesc"/>
    </xsl:call-template>
    <xsl:text>.SH PARAMETERS&#10;</xsl:text>
    <xsl:if test="parameters/parameter[@reloadable = 1]">
      <xsl:text>Parameters marked \(lqreload\(rq can be changed without restarting the resource.&#10;</xsl:text>
    </xsl:if>
    <xsl:apply-templates select="parameters/parameter"/>
    <xsl:text>.SH OPERATIONS
Recommended timeouts and intervals, in pcs syntax.
</xsl:text>
    <xsl:if test="actions/action[@depth &gt; 0]">
      <xsl:text>With crm, put op_params before OCF_CHECK_LEVEL.&#10;</xsl:text>
    </xsl:if>
    <xsl:text>Pacemaker itself does not read these values: an operation without a timeout gets 20 s.
.PP
.RS 4
.nf
</xsl:text>
    <xsl:apply-templates select="actions/action"/>
    <xsl:text>.fi&#10;.RE&#10;</xsl:text>
  </xsl:template>

  <!-- A resource of this type, with what has to be given. -->
  <xsl:template name="resource">
    <xsl:param name="params"/>
    <xsl:text> \fIID\fR \fBocf:twinsite:</xsl:text>
    <xsl:call-template name="escape">
      <xsl:with-param name="text" select="@name"/>
    </xsl:call-template>
    <xsl:value-of select="concat('\fR', $params)"/>
    <xsl:for-each select="parameters/parameter[@required = 1]">
      <xsl:value-of select="concat(' \fB', @name, '=\fR\fIVALUE\fR')"/>
    </xsl:for-each>
    <xsl:text> [\fIPARAMETER\fR=\fIVALUE\fR]...</xsl:text>
  </xsl:template>

  <xsl:template match="parameter">
    <xsl:variable name="notes">
      <xsl:if test="@required = 1">; required</xsl:if>
      <xsl:if test="content/@default">
        <xsl:value-of select="concat('; default: ', content/@default)"/>
      </xsl:if>
      <xsl:if test="@reloadable = 1">; reload</xsl:if>
    </xsl:variable>
    <xsl:value-of select="concat('.TP&#10;\fB', @name, '\fR')"/>
    <xsl:if test="$notes != ''">
      <xsl:text> (</xsl:text>
      <xsl:call-template name="escape">
        <xsl:with-param name="text" select="substring($notes, 3)"/>
      </xsl:call-template>
      <xsl:text>)</xsl:text>
    </xsl:if>
    <xsl:text>&#10;</xsl:text>
    <!-- Many a long description goes on where the short one ends. -->
    <xsl:if test="not(starts-with(normalize-space(longdesc), normalize-space(shortdesc)))">
      <!-- A capital in front, unless the word has one further on, like iSCSI. -->
      <xsl:variable name="first" select="substring(shortdesc, 1, 1 - contains($capital, substring(shortdesc, 2, 1)))"/>
      <xsl:variable name="rest" select="substring(shortdesc, 1 + string-length($first))"/>
      <xsl:call-template name="line">
        <xsl:with-param name="text" select="concat(translate($first, $small, $capital), $rest, '.')"/>
      </xsl:call-template>
      <xsl:text>.br&#10;</xsl:text>
    </xsl:if>
    <xsl:call-template name="line">
      <xsl:with-param name="text" select="longdesc"/>
    </xsl:call-template>
  </xsl:template>

  <!-- Pacemaker asks for these by itself. -->
  <xsl:template match="action[@name = 'meta-data' or @name = 'validate-all' or @name = 'reload-agent']"/>

  <xsl:template match="action">
    <xsl:value-of select="concat('op ', @name)"/>
    <xsl:if test="@interval">
      <xsl:value-of select="concat(' interval=', @interval)"/>
    </xsl:if>
    <xsl:if test="@role">
      <xsl:value-of select="concat(' role=', @role)"/>
    </xsl:if>
    <xsl:value-of select="concat(' timeout=', @timeout)"/>
    <xsl:if test="@depth &gt; 0">
      <xsl:value-of select="concat(' OCF_CHECK_LEVEL=', @depth)"/>
    </xsl:if>
    <xsl:text>&#10;</xsl:text>
  </xsl:template>
</xsl:stylesheet>
